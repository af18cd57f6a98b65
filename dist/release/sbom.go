package main

import (
	"cmp"
	"debug/buildinfo"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// writeSBOMs lists the modules that Go has linked into each binary, in the format CycloneDX. The only other software in an image is
// the JMX exporter's agent.
func (r release) writeSBOMs() error {
	binaries, err := fs.Glob(os.DirFS(r.binaries), "*/*/*")
	if err != nil {
		return err
	}
	sboms := files{}
	for _, binary := range binaries {
		info, err := buildinfo.ReadFile(filepath.Join(r.binaries, binary))
		if err != nil {
			return err
		}
		program := path.Base(binary)
		file := r.fileName(program, path.Dir(binary)) + ".cdx.json"
		if sboms[file], err = json.MarshalIndent(r.sbom(program, info), "", "  "); err != nil {
			return err
		}
	}
	return sboms.write(r.out)
}

func (r release) sbom(program string, info *buildinfo.BuildInfo) object {
	components := []object{library("stdlib", strings.TrimPrefix(info.GoVersion, "go"))}
	for _, module := range info.Deps {
		module = cmp.Or(module.Replace, module)
		components = append(components, library(module.Path, module.Version))
	}
	if program == exporterImage {
		components = append(components, agentComponent())
	}
	return object{
		"bomFormat": "CycloneDX", "specVersion": "1.6", "version": 1,
		"metadata":   object{"component": object{"type": "application", "name": program, "version": r.version}},
		"components": components,
	}
}

func library(module, version string) object {
	return object{"type": "library", "name": module, "version": version, "purl": "pkg:golang/" + module + "@" + url.QueryEscape(version)}
}

// fileName is the name of a download, without its extension.
func (r release) fileName(program, platform string) string {
	return fmt.Sprintf("%s_%s_%s", program, r.version, strings.ReplaceAll(platform, "/", "_"))
}
