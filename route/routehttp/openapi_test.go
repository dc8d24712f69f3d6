package routehttp_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestLoadAPIRefusesAReference(t *testing.T) {
	_, err := loadAPI([]byte(`{"paths": {"/jobs": {"$ref": "jobs.json"}}}`), http.NotFoundHandler())
	assert.ErrorContains(t, err, "/jobs is a reference")
}

func TestLoadAPIRoutesTheOperationsOfOpenAPI32(t *testing.T) {
	const document = `{"paths": {
		"/books": {"get": {}, "query": {}, "additionalOperations": {"COPY": {}, "x-Purge": {}}},
		"/shelves/#move": {"additionalOperations": {"MOVE": {}}}
	}}`
	handler, err := loadAPI([]byte(document), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	require.NoError(t, err)
	for request, want := range map[string]int{
		"QUERY /books": 200, "COPY /books": 200, "x-Purge /books": 200, "MOVE /shelves/": 200,
		"MOVE /books": 405, "X-PURGE /books": 405, "MOVE /shelves/a": 404,
	} {
		method, path, _ := strings.Cut(request, " ")
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(method, path, nil))
		assert.Equal(t, want, w.Code, request)
	}
}

func TestLoadAPIRefusesAnOperationWithoutAValidMethod(t *testing.T) {
	for _, method := range []string{"", "COPY MOVE"} {
		_, err := loadAPI([]byte(`{"paths": {"/jobs": {"additionalOperations": {"`+method+`": {}}}}}`), http.NotFoundHandler())
		assert.ErrorContains(t, err, "Methods", method)
	}
}
