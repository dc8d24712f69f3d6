package bfe

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) { dialecttest.Check(t, "bfe", table) }

func TestSurvey(t *testing.T) {
	dialecttest.Compare(t, table, nil, "bfe")
}
