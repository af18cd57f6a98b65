package kafkaimage

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"koperator.dev/koperator/test/cluster/internal/debian"
	"koperator.dev/koperator/test/cluster/internal/image"
)

// packages of the base: what Java links to, and the tools of the official image. It has BusyBox from Alpine, GNU coreutils from
// Temurin, and bash for Kafka's scripts. What they depend on comes along.
var packages = []string{
	"bash", "busybox", "coreutils", "base-files",
	"libc6", "libc-bin", "libgcc-s1", "libstdc++6", "zlib1g",
}

// applets are the commands that BusyBox provides, as in the official image.
var applets = strings.Fields(`ash awk cmp diff egrep fallocate fgrep find grep gunzip gzip hostname kill less nc netstat nslookup ps
	sed sh tar vi wget which xargs`)

// unwanted is what the packages bring and a container has no use for: documents, translations, character sets, the
// package manager, and what the build machine itself leaves in there.
var unwanted = regexp.MustCompile(`^(` + strings.Join([]string{
	`dev/.*`,
	`(boot|media|mnt|opt|srv)(/.*)?`,
	`etc/(apt|cron\.daily|dpkg|logrotate\.d|skel|update-motd\.d)(/.*)?`,
	`etc/(fstab|hostname|resolv\.conf)`,
	`usr/share/(bash-completion|bug|common-licenses|debianutils|doc|doc-base|info|lintian|locale|man|menu|polkit-1|tabset)(/.*)?`,
	`usr/lib/(apt|dpkg|systemd)(/.*)?`,
	`usr/lib/[^/]*/gconv(/.*)?`,
	`usr/bin/(dpkg.*|localedef|update-alternatives)`,
	`usr/sbin/(dpkg.*|start-stop-daemon|ldconfig)`,
	`var/(backups|cache|lib|log)(/.*)?`,
}, "|") + `)$`)

// baseFiles replace what the packages' installation scripts would have made: the packages are only extracted.
var baseFiles = map[string]string{
	"etc/passwd": "root:x:0:0:root:/root:/bin/sh\nappuser:x:1000:1000:appuser:/home/appuser:/bin/bash\n" +
		"nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n",
	"etc/hosts":         "127.0.0.1 localhost\n",
	"etc/group":         "root:x:0:\nappuser:x:1000:\nnogroup:x:65534:\n",
	"etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files dns\n",
}

func baseKey() string {
	return image.Key("base 3", runtime.GOARCH, debian.Release, fmt.Sprint(packages, applets, volumes), unwanted.String(), fmt.Sprint(baseFiles))
}

// writeBase writes the layer of the minimal Debian.
func writeBase(ctx context.Context, file string) error {
	root := filepath.Join(filepath.Dir(file), "root")
	if err := debian.UnpackWithDependencies(ctx, root, packages...); err != nil {
		return err
	}
	layer := image.NewLayer()
	if err := layer.Tree("/", root); err != nil {
		return err
	}
	layer.Remove(unwanted.MatchString)
	layer.Dir("tmp", 0o1777, image.Root)
	for name, content := range baseFiles {
		layer.File(name, 0o644, []byte(content))
	}
	for _, name := range applets {
		layer.Symlink("usr/bin/"+name, "busybox")
	}
	layer.Dir("home/appuser", 0o755, appUser)
	for dir := range volumes {
		layer.Dir(dir, 0o755, appUser)
	}
	for _, dir := range []string{"dev", "proc", "sys"} {
		layer.Dir(dir, 0o755, image.Root)
	}
	return layer.WriteFile(file)
}
