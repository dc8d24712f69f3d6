package batch

import (
	"errors"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/stored"
)

// Each line also has to get an answer, which shows that its words, such as the mode and the dialects, are still known.
func TestStoredLines(t *testing.T) {
	files := stored.Open(t, "testdata/stored/*.jsonl", func(data []byte) (questions []Question, err error) {
		for line := range strings.Lines(string(data)) {
			question, err := parseQuestion(line)
			if err != nil {
				return nil, err
			}
			questions = append(questions, question)
		}
		var answers strings.Builder
		usable, err := Run(strings.NewReader(string(data)), &answers)
		if !usable {
			return nil, errors.New("an answer has an error:\n" + answers.String())
		}
		return questions, err
	})
	stored.AssertComplete(t, files, nil)
}
