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
type Buffers struct {
	// Memory is shared by all bodies. The default is 64 MiB, and a negative value
	// stands for none.
	Memory int64
	// Disk limits all temporary files together. The default is 1 GiB, and a negative
	// value stands for none. A request gets 503 if others have used it up. A body that
	// can never fit is streamed if it declares its length, and gets 413 otherwise.
	Disk int64
	// Dir is the directory of the files, by default [os.TempDir]. A request gets 507
	// if its file cannot be written.
	Dir string
}

const (
	blockSize = int64(len(buffer{}))
	maxBlocks = 1 << 20 / blockSize
)

var errBuffersFull = &statusError{http.StatusServiceUnavailable, errors.New("sitehttp: other requests have used up the space for buffered bodies: raise Options.Buffers.Disk")}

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

// A spool holds the beginning of its bytes in memory, and the rest in a file.
type spool struct {
	*storage
	blocks           []*buffer
	file             *os.File
	unlinked         bool
	inMemory, inFile int64
}

func (s *spool) size() int64 { return s.inMemory + s.inFile }

// hold appends as much of p as memory has room for, and returns the rest.
func (s *spool) hold(p []byte) []byte {
	for len(p) > 0 && s.file == nil {
		i := s.inMemory / blockSize
		if i == int64(len(s.blocks)) {
			if i == maxBlocks || i > 0 && !s.memory.take(blockSize) {
				break
			}
			s.blocks = append(s.blocks, buffers.Get().(*buffer))
		}
		n := copy(s.blocks[i][s.inMemory%blockSize:], p)
		s.inMemory, p = s.inMemory+int64(n), p[n:]
	}
	return p
}

// write appends all of p.
func (s *spool) write(p []byte) (err error) {
	switch p = s.hold(p); {
	case len(p) == 0:
		return nil
	case s.size()+int64(len(p)) > s.largest:
		return &statusError{http.StatusRequestEntityTooLarge, fmt.Errorf("sitehttp: a body of more than %d bytes cannot be buffered: raise Options.Buffers.Disk", s.largest)}
	case !s.disk.take(int64(len(p))):
		return errBuffersFull
	}
	s.inFile += int64(len(p))
	if s.file == nil {
		if s.file, err = os.CreateTemp(s.dir, "readdress-body-"); err != nil {
			return fileError(err)
		}
		s.unlinked = os.Remove(s.file.Name()) == nil // so that a crash leaves nothing; Windows refuses
	}
	_, err = s.file.Write(p)
	return fileError(err)
}

// readAt fills p from an offset, or as much of p as there are bytes.
func (s *spool) readAt(p []byte, offset int64) (int, error) {
	p = p[:min(int64(len(p)), s.size()-offset)]
	for rest := p; len(rest) > 0; {
		if offset >= s.inMemory {
			if _, err := s.file.ReadAt(rest, offset-s.inMemory); err != nil {
				return 0, fileError(err)
			}
			break
		}
		n := copy(rest, s.blocks[offset/blockSize][offset%blockSize:])
		offset, rest = offset+int64(n), rest[n:]
	}
	return len(p), nil
}

// reset empties the spool and gives its space back.
func (s *spool) reset() {
	for i, block := range s.blocks {
		if buffers.Put(block); i > 0 {
			s.memory.give(blockSize)
		}
	}
	if s.file != nil {
		if s.file.Close(); !s.unlinked {
			os.Remove(s.file.Name())
		}
	}
	s.disk.give(s.inFile)
	*s = spool{storage: s.storage}
}

func fileError(err error) error {
	if err == nil {
		return nil
	}
	return &statusError{http.StatusInsufficientStorage, fmt.Errorf("sitehttp: cannot buffer the request body: %w: Options.Buffers.Dir must be writable and have free space", err)}
}
