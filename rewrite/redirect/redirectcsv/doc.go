// Package redirectcsv serves a list of fixed redirects from a CSV file, as people and spreadsheets save it:
//
//	from,to,status
//	/old/about,/about,
//	/index.php?p=42,/posts/hello,302
//	https://blog.example/,https://shop.example/blog#top,
//	/forum,,410
//
// [Parse] reads such a sheet, [List.Lint] says what may be wrong with it, and [List.Handler] serves it.
// A sheet has no patterns. To move a whole folder, use [github.com/readdress/readdress/rewrite/redirect].
//
// The file has to be in UTF-8, or in UTF-16 with a byte-order mark. Commas, semicolons or tabs separate
// the cells. Titles above the header, empty rows and further columns are skipped.
//
// # Addresses
//
// An address is a path, or an http or https URL. An old address matches its exact path, and its host and query
// parameters if it has any. Its scheme and port are ignored. Repeated slashes in a request are merged, and letter
// case and a final slash count. A host such as münchen.example is matched and sent in Punycode. A row with
// punctuation such as "(" also matches the spellings of common clients, such as %28, unless the file has that
// spelling as an address of its own.
//
// An old address such as /docs/* or /blog/{slug} is refused. If that very text is meant, write /docs/%2A
// or /blog/%7Bslug%7D. These are taken as they are written, and Lint reports them:
//
//   - An old address such as /css/:hover or /img/*.png, which is not a pattern.
//   - A character without width, such as U+200B, except for the joiners that some scripts need.
//   - An accent that is saved apart from its letter, as on a Mac. Most links have the two as one character.
//   - Quotes around several rows, which make one cell of them.
//
// Parse refuses a loop, but cannot find one that passes through a host, or a port of one, which no old address names.
//
// # The query
//
// The request's query is kept if the new address is a path, or an https URL with the client's host and port.
// Any other address gets only the parameters of a campaign: utm_*, gclid, gbraid, wbraid, dclid, fbclid and
// msclkid. A parameter is always dropped if the row's old address has its name, if an old address with the new path
// has it, or if its name has a broken escape. A new address with a "?" gets nothing, so end it with "?" to drop the query.
//
// # The status
//
// The default is 301 for GET and HEAD, and 308 for other methods, so that a POST keeps its body. A column
// "status" can say 301, 302, 307 or 308, or 410 for a page that is gone and needs no new address.
// In any column that has nothing else, the word "temporary" gives 307, and "permanent" the default.
//
// A column "permanent" says true or false, and false gives 307. It may also have yes and no, y and n, on and off,
// or 1 and 0. An empty cell gives the default, and any other is refused. A column "temporary" says the opposite.
// If a row says several things, a number wins, and otherwise whatever says that it is temporary.
//
// A column with a name such as "code" or "type" is the status if one of its cells is plainly meant as one.
// That includes 302.5, Found and R=302, which are then refused. A cell such as SKU-17, or a note
// such as "Rebrand (301)", makes no column the status.
//
// # Columns that limit a row
//
// A column with a name like "query", "host", "domain", "enabled", "active", "startDate" or "endDate" is not read.
// Skipping it could redirect clients for whom a row is not meant. So the sheet is refused if the column's cells differ,
// if one has a "=", or if they switch all rows off. A host or a query may stay if each old address contains its cell.
//
// # Which column has the old address
//
// It is best to name the columns "from" and "to", in either order. Otherwise the old address comes first, unless
// the header clearly says the reverse:
//
//   - Under "New URL,URL" it is second, because both names point that way.
//   - Under "Destination URL,Short link" only one name is clear, so the cells have to confirm it. The old address is
//     second if that column has only paths and the first has only full URLs.
//   - Under "Target URL,Redirect" it is first, because the second name contradicts the first.
//   - Under "URL,From" it is second if the cells confirm that in the same way. A name with "from", "to", "old"
//     or "new" counts as clear, even if the other one seems to contradict it.
//
// Lint says if the cells have decided, or if an unclear header has been overruled.
//
// A first row whose addresses lack their slashes and read like names of columns, such as "new-page,old-page", can be
// taken for the header, even below "from,to". It then decides the order of the columns, and Lint does not always
// report that. If the fields From and To of the [List] name such a row's cells, add the slashes.
//
// # Comments
//
// A line that begins with "#" is usually a comment, and Lint says how many there are. However, spreadsheets also have
// cells that begin with "#", such as ticket numbers. If the first column has neither an address nor the status, a row
// may therefore stay in force although somebody has put a "#" before it. It is safer to delete such a row.
//
//   - "# /old,/new" is a comment.
//   - "# to,from" is the header, if there is no other.
//   - "#12,/old,/new", "#N/A,/old,/new" and "# 2026-05-01,/old,/new" are redirects if the file's addresses are in its
//     second and third columns. Under the header "from,to", they are comments.
//   - "# 01/05/2026,/old,/new" is always a comment, because a space follows the "#" and the first cell contains a slash.
//
// A comment must not leave a quoted cell open, and there are no comments at the end of a row: a "#" in a new
// address begins its fragment.
//
// # Limits
//
// A sheet may come from a customer. Limit the size of the file, since the time and the memory of Parse grow
// in step with that. To keep them so, it refuses these sheets, and names the line:
//
//   - A row has more than 256 columns, not counting empty cells at its end.
//   - An old address has more than 256 parameters.
//   - The old addresses with one path have more than 256 different sets of parameter names. Any number of rows
//     may differ in their values, as /index.php?p=1 and /index.php?p=2 do.
//   - The search for loops takes more than 20 hops for each row. It follows each new address once for each host that
//     leads there, so that usually takes many hosts before a long chain of rows without a host. A hop counts as several
//     if its address is long, or if old addresses with its path have many sets of parameter names.
//
// A row can lead to any site, and one without a host matches every host. So give each customer's list
// only the requests for that customer's hosts.
package redirectcsv
