package nginxorg

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) { dialecttest.Check(t, "nginxorg", annotations) }

func TestSurvey(t *testing.T) {
	dialecttest.Compare(t, annotations, nil, "nginx-org")
}
