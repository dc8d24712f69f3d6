package routers_test

// Real servers, each with an open and a secret page.

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
)

const (
	openPage, openText     = "/app/static/a.txt", "for everyone"
	secretPage, secretText = "/app/admin/keys.txt", "for administrators"
)

// writeFiles returns a new folder with the files.
func writeFiles(t *testing.T, texts map[string]string) (dir string) {
	files := fstest.MapFS{}
	for name, text := range texts {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir = t.TempDir()
	require.NoError(t, os.CopyFS(dir, files))
	return dir
}

func writePages(t *testing.T) (root string) {
	return writeFiles(t, map[string]string{openPage[1:]: openText, secretPage[1:]: secretText})
}

func startNginx(t *testing.T) (addr string) {
	nginx, addr := live.FindApp(t, "nginx", "nginx-light"), live.ReserveAddr(t)
	live.StartNginx(t, addr, fmt.Sprintf("server { listen %s; root %s; log_not_found off; }\n", addr, writePages(t)), nginx)
	return addr
}

// This Tomcat takes backslashes and %2F for slashes, where the default one would refuse them.
const (
	tomcatServer = `<Server port="-1"><Service name="Catalina">
	<Connector address="%s" port="%s" allowBackslash="true" encodedSolidusHandling="decode"/>
	<Engine name="Catalina" defaultHost="localhost"><Host name="localhost">
		<Context path="" docBase="%s"><JarScanner scanClassPath="false"/></Context>
	</Host></Engine>
</Service></Server>`
	tomcatFiles = `<web-app metadata-complete="true">
	<servlet><servlet-name>files</servlet-name><servlet-class>org.apache.catalina.servlets.DefaultServlet</servlet-class></servlet>
	<servlet-mapping><servlet-name>files</servlet-name><url-pattern>/</url-pattern></servlet-mapping>
</web-app>`
)

func startTomcat(t *testing.T) (addr string) {
	home := cmp.Or(os.Getenv("CATALINA_HOME"), "/usr/share/tomcat10")
	catalina, addr := live.FindApp(t, home+"/bin/catalina.sh", "tomcat10-common"), live.ReserveAddr(t)
	host, port, _ := net.SplitHostPort(addr)
	base := writeFiles(t, map[string]string{
		"conf/web.xml":             tomcatFiles,
		"conf/catalina.properties": "common.loader=${catalina.home}/lib/*.jar",
	})
	t.Setenv("CATALINA_BASE", base)
	t.Setenv("CATALINA_OPTS", "-XX:TieredStopAtLevel=1") // it starts sooner
	live.Start(t, addr, base, fmt.Sprintf(tomcatServer, host, port, writePages(t)), catalina, "run", "-config", "%s")
	return addr
}

// The router of Express ignores case, and its file server decodes the path and resolves dots.
const expressProgram = `const express = require("express");
express().get(%q, (request, response) => response.send(%q)).use(express.static(%q)).listen(%s, %q);`

func startExpress(t *testing.T) (addr string) {
	node, addr := live.FindApp(t, "node", "nodejs node-express"), live.ReserveAddr(t)
	host, port, _ := net.SplitHostPort(addr)
	t.Setenv("NODE_PATH", os.Getenv("NODE_PATH")+":/usr/share/nodejs")
	live.Start(t, addr, t.TempDir(), fmt.Sprintf(expressProgram, secretPage, secretText, writePages(t), port, host), node, "%s")
	return addr
}
