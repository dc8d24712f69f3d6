package ingress

// This file keeps a request's path and query from choosing the domain to which a pattern redirects.

import "strings"

// hidden stands for a byte of the request's path or query. No valid Location has it.
const hidden = "\x00"

// hideTarget returns url with [hidden] in place of each byte from the offset of its path.
// A final dot of the host becomes a letter, or endHost would take it for a dot of the template.
func hideTarget(url string, pathStart int) string {
	origin := url[:pathStart]
	if dot := strings.Index(origin+":", ".:"); dot >= 0 {
		origin = origin[:dot] + "x" + origin[dot+1:]
	}
	return origin + strings.Repeat(hidden, len(url)-pathStart)
}

// endHost returns location with its host ending where the template's host does, or ErrLocation.
// outline is the same location, made of the URL that [hideTarget] returns.
func endHost(location, outline string) (string, error) {
	scheme, rest, isAbsolute := strings.Cut(location, "://")
	if !isAbsolute || isLocalPath(location) {
		return location, nil
	}
	start := len(scheme) + len("://")
	host := authorityOf(rest)
	written := strings.TrimRight(authorityOf(outline[start:]), hidden)

	// As in https://shop.$1/ and https://shop.example:$1/, the template asks a capture to end the host.
	isLeftOpen := written == "" || strings.ContainsAny(written[len(written)-1:], ".:-")
	// As in http://node$1/, a capture completes a name that has neither a domain nor a port.
	isOneLabel := !strings.ContainsAny(host, ".@:")
	switch {
	case isLeftOpen:
	case len(host) > len(written) && !isOneLabel:
		end := start + len(written)
		return location[:end] + "/" + location[end:], nil
	case len(host) < len(written) && strings.Contains(written[:len(host)], hidden):
		// A capture has cut off the domain, as "other.example/" would in https://$1.new.example/.
		return "", ErrLocation
	}
	return location, nil
}

// authorityOf returns the host and port with which the text after "://" begins.
func authorityOf(text string) string {
	if end := strings.IndexAny(text, "/?#"); end >= 0 {
		return text[:end]
	}
	return text
}
