package routehttp_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLoadAPIRefusesAReference(t *testing.T) {
	_, err := loadAPI([]byte(`{"paths": {"/jobs": {"$ref": "jobs.json"}}}`), http.NotFoundHandler())
	assert.ErrorContains(t, err, "/jobs is a reference")
}
