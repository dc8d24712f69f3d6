package regex

// Parsing a text only once while one list is compiled or linted.

import "regexp/syntax"

// A Cache has the expressions that one call of Compile or Lint has parsed. Go's parser can take tens of
// milliseconds for 4 KB, as with many groups inside each other, so the number of parses decides what a
// hostile list costs. Trees are large, so nothing that outlives the call may refer to a Cache or its Exprs.
//
// It also gets what ForPaths and Captured derive from its expressions, so neither it nor they are
// safe for concurrent use. The zero Cache keeps all expressions, and the nil Cache none.
type Cache struct {
	shortest int // text that is kept
	exprs    map[string]*Expr
}

// NewCacheOfLong returns a Cache that keeps only long expressions. The short ones are cheap to parse
// again, and a list can have hundreds of thousands.
func NewCacheOfLong() *Cache { return &Cache{shortest: 256} }

// Valid returns an expression that is known to parse.
func (c *Cache) Valid(text string) *Expr {
	e, _ := c.parse(text, syntax.Perl)
	return e
}

// Tree is [ParseTree] with the Cache. The result must not be modified.
func (c *Cache) Tree(text string) (*syntax.Regexp, error) {
	if !c.keeps(text) {
		return ParseTree(text)
	}
	e, err := c.parse(text, syntax.Perl)
	if err != nil {
		return nil, err
	}
	return e.tree, nil
}

func (c *Cache) keeps(text string) bool { return c != nil && len(text) >= c.shortest }

func (c *Cache) parse(text string, flags syntax.Flags) (*Expr, error) {
	if !c.keeps(text) || flags != syntax.Perl {
		return parse(text, flags)
	}
	if e := c.exprs[text]; e != nil {
		return e, nil
	}
	e, err := parse(text, flags)
	if err != nil {
		return nil, err
	}
	if c.exprs == nil {
		c.exprs = map[string]*Expr{}
	}
	e.cache, c.exprs[text] = c, e
	return e, nil
}
