package sitehttp

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"os"
)

// Buffers limits the request bodies that a [Handler] holds, to buffer them or to send
// them again. Each body may have 32 KiB of memory, and up to 1 MiB while Memory
// lasts. The rest of a buffered body goes to a temporary file.
//
// A route that buffers only by its controller's default, as [ingress.Entry.Defaults]
// says, refuses no body for lack of space: it streams the body instead.
// [Record.Unbuffered] says why.
type Buffers struct {
	// Memory is shared by all bodies. The default is 64 MiB, and a negative value
	// stands for none.
	Memory int64
	// Disk limits all temporary files together. The default is 1 GiB, and a negative
	// value stands for none. A request gets 503 if others have used it up. A body that
	// can never fit is streamed if it declares its length, and gets 413 otherwise.
	Disk int64
	// Dir is the directory of the files. A request gets 507 if its file cannot be
	// written. The default is [os.TempDir], which need not exist: if no file can be
	// created there, the body is streamed.
	Dir string
}

const (
	blockSize = int64(len(buffer{}))
	maxBlocks = 1 << 20 / blockSize
)

var (
	errBuffersFull = &statusError{http.StatusServiceUnavailable, errors.New("sitehttp: other requests have used up the space for buffered bodies: raise Options.Buffers.Disk")}
	errNoTempDir   = errors.New("sitehttp: there is no writable temporary directory for request bodies")
)

// A storage is the space of all spools.
type storage struct {
	memory, disk quota
	dir          string
	largest      int64 // the body that fits if it is the only one
}

func newStorage(b Buffers) *storage {
	s := &storage{dir: b.Dir}
	s.memory.limit = max(0, cmp.Or(b.Memory, 64<<20))
	s.disk.limit = max(0, min(cmp.Or(b.Disk, 1<<30), 1<<62))
	s.largest = min(1+s.memory.limit/blockSize, maxBlocks)*blockSize + s.disk.limit
	return s
}

func (s *storage) tooLarge() error {
	return &statusError{http.StatusRequestEntityTooLarge, fmt.Errorf("sitehttp: a body of more than %d bytes cannot be buffered: raise Options.Buffers.Disk", s.largest)}
}

// A spool holds the beginning of its bytes in memory, and the rest in a file.
type spool struct {
	*storage
	blocks           []*buffer
	file             *os.File
	unlinked         bool
	inMemory, inFile int64

	full   error  // why the file takes no more
	excess []byte // what was written since, outside the limits
}

func (s *spool) size() int64 { return s.inMemory + s.inFile + int64(len(s.excess)) }

// hold appends as much of p as memory has room for, and returns the rest.
func (s *spool) hold(p []byte) []byte {
	for len(p) > 0 && s.file == nil && s.full == nil {
		i := s.inMemory / blockSize
		if i == int64(len(s.blocks)) {
			if i == maxBlocks {
				break
			}
			if i > 0 { // the first block does not count against the quota
				granted := s.memory.take(blockSize)
				if !granted {
					break
				}
			}
			s.blocks = append(s.blocks, buffers.Get().(*buffer))
		}
		n := copy(s.blocks[i][s.inMemory%blockSize:], p)
		s.inMemory += int64(n)
		p = p[n:]
	}
	return p
}

// write appends all of p, even if there is no room: it cannot be read from the client
// again. Once s.full is set, the caller must stop reading ahead.
func (s *spool) write(p []byte) {
	p = s.hold(p)
	if len(p) > 0 && s.full == nil {
		s.full = s.store(p)
	}
	if s.full != nil {
		s.excess = append(s.excess, p...)
	}
}

// store appends all of p to the file, or nothing.
func (s *spool) store(p []byte) error {
	n := int64(len(p))
	if s.size()+n > s.largest {
		return s.tooLarge()
	}
	if err := s.create(); err != nil {
		return err
	}
	if !s.disk.take(n) {
		return errBuffersFull
	}
	if _, err := s.file.Write(p); err != nil {
		s.disk.give(n)
		return fileError(err)
	}
	s.inFile += n
	return nil
}

// create makes the file, unless it exists.
func (s *spool) create() (err error) {
	if s.file != nil {
		return nil
	}
	switch s.file, err = os.CreateTemp(s.dir, "readdress-body-"); {
	case err == nil:
		s.unlinked = os.Remove(s.file.Name()) == nil // so that a crash leaves nothing; Windows refuses
		return nil
	case s.dir == "":
		return fmt.Errorf("%w: %w", errNoTempDir, err)
	}
	return fileError(err)
}

// readAt fills p from an offset, or as much of p as there are bytes.
func (s *spool) readAt(p []byte, offset int64) (int, error) {
	p = p[:min(int64(len(p)), s.size()-offset)]
	for rest := p; len(rest) > 0; {
		var n int
		switch stored := s.inMemory + s.inFile; {
		case offset < s.inMemory:
			n = copy(rest, s.blocks[offset/blockSize][offset%blockSize:])
		case offset < stored:
			n = int(min(int64(len(rest)), stored-offset))
			if _, err := s.file.ReadAt(rest[:n], offset-s.inMemory); err != nil {
				return 0, fileError(err)
			}
		default:
			n = copy(rest, s.excess[offset-stored:])
		}
		offset, rest = offset+int64(n), rest[n:]
	}
	return len(p), nil
}

// reset empties the spool and gives its space back.
func (s *spool) reset() {
	for i, block := range s.blocks {
		buffers.Put(block)
		if i > 0 {
			s.memory.give(blockSize)
		}
	}
	if s.file != nil {
		s.file.Close()
		if !s.unlinked {
			os.Remove(s.file.Name())
		}
	}
	s.disk.give(s.inFile)
	*s = spool{storage: s.storage}
}

func fileError(err error) error {
	return &statusError{http.StatusInsufficientStorage, fmt.Errorf("sitehttp: cannot buffer the request body: %w: Options.Buffers.Dir must be writable and have free space", err)}
}
