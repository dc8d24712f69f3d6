package token

// StandardMethods returns the methods of RFC 9110, and PATCH.
func StandardMethods() []string {
	return []string{"GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"}
}

// Methods is a set of the usual methods.
type Methods uint8

// AnyMethod marks a set to which any further method may belong.
const AnyMethod Methods = 1 << 7

// MethodBit returns the set of one method, or 0 if that is not a usual one.
func MethodBit(method string) Methods {
	switch method {
	case "GET":
		return 1 << 0
	case "HEAD":
		return 1 << 1
	case "POST":
		return 1 << 2
	case "PUT":
		return 1 << 3
	case "PATCH":
		return 1 << 4
	case "DELETE":
		return 1 << 5
	case "OPTIONS":
		return 1 << 6
	}
	return 0
}
