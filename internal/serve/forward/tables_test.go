package forward

// The two pure functions.

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTheStepsForAnEarlyAnswer(t *testing.T) {
	const none, large = -1, maxHeldPage
	for name, c := range map[string]struct {
		s    situation
		last outcome
		want step
	}{
		"a refusal":                          {situation{status: 401, pageLength: none, uploadLength: none}, justArrived, holdPage},
		"a redirect":                         {situation{status: 300, pageLength: large, uploadLength: 9}, justArrived, holdPage},
		"a short page":                       {situation{status: 200, pageLength: large - 1, uploadLength: 9}, justArrived, holdPage},
		"a long page":                        {situation{status: 200, pageLength: large, uploadLength: 9}, justArrived, awaitUpload},
		"a stream, for a declared length":    {situation{status: 200, pageLength: none, uploadLength: 9}, justArrived, awaitUpload},
		"a stream, for chunks":               {situation{status: 200, pageLength: none, uploadLength: none}, justArrived, stream},
		"a stream, for chunks with Expect":   {situation{status: 200, pageLength: none, uploadLength: none, expects100: true}, justArrived, awaitUpload},
		"a refusal that the caller streams":  {situation{status: 401, isStreamWanted: true}, justArrived, stream},
		"the backend pauses":                 {situation{}, backendPaused, stream},
		"the backend pauses behind nginx":    {situation{isLastRequest: true}, backendPaused, holdForBackend},
		"the client pauses":                  {situation{isLastRequest: true}, clientPaused, stream},
		"the client pauses after its Expect": {situation{expects100: true}, clientPaused, holdForClient},
		"the page is whole":                  {situation{status: 401}, pageIsWhole, discardRest},
		"the upload has ended":               {situation{status: 401}, nothingIsLeft, passOn},
		"a limit is reached":                 {situation{status: 401, isLastRequest: true, expects100: true}, gaveUp, stream},
	} {
		assert.Equal(t, c.want, c.s.next(c.last), name)
	}
}

func TestTheLimitOfAState(t *testing.T) {
	const forSender, forReceiver, none = 3 * time.Minute, 7 * time.Minute, 0
	for name, c := range map[string]struct {
		s       state
		limit   time.Duration
		culprit error
	}{
		"dialing":                      {state{}, none, nil},
		"a long poll":                  {state{request: done}, none, nil},
		"an HTTP/1 upload":             {state{request: reading, isHTTP1: true}, forSender, ErrSlowUpload},
		"the same, behind a refusal":   {state{request: reading, response: reading, isHTTP1: true, isRefusal: true}, forSender, ErrSlowUpload},
		"an HTTP/1 dialogue":           {state{request: reading, response: reading, isHTTP1: true}, none, nil},
		"the same, with a length":      {state{request: reading, response: reading, isHTTP1: true, requestHasLength: true}, forSender, ErrSlowUpload},
		"an HTTP/2 upload":             {state{request: reading, requestHasLength: true}, forReceiver, ErrSlowUpload},
		"a stream of gRPC":             {state{request: reading}, none, nil},
		"a hang-up during a read":      {state{request: reading, isSendingOver: true}, maxSilence, errHungUp},
		"a write to the backend":       {state{request: writing}, forReceiver, errFullBackend},
		"an answer without invitation": {state{response: reading, responseHasLength: true}, forReceiver, errFullBackend},
		"a download":                   {state{request: done, response: reading, responseHasLength: true}, forSender, errSilentBackend},
		"events":                       {state{request: done, response: reading}, none, nil},
		"a write to the client":        {state{request: writing, response: writing}, forReceiver, ErrSlowDownload},
		"a tunnel":                     {state{request: writing, response: done}, none, nil},
	} {
		c.s.hasServer = true
		limit, culprit := c.s.limit(forSender, forReceiver)
		assert.Equal(t, c.limit, limit, name)
		assert.Equal(t, c.culprit, culprit, name)

		if c.culprit == ErrSlowUpload || c.culprit == ErrSlowDownload {
			c.limit = none
		}
		c.s.hasServer = false
		limit, _ = c.s.limit(forSender, forReceiver)
		assert.Equal(t, c.limit, limit, "%s, from no server", name)
	}
}
