package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const referencePage = "docs/reference.md"

var (
	// componentFolders hold the code that reports status and defines the components' flags. It is parsed instead of imported, so that
	// the site builds without compiling the controllers.
	componentFolders = []string{"apis", "cmd", "controllers", "cruisecontrol", "envoy", "internal"}
	// skipped is code that users see no reason of. Package pki has a type Reason, but reports it as a sentence.
	skipped = regexp.MustCompile(`_test\.go$|/testdata/|/snapshottest/|/harness/|/applyconfiguration/|^cmd/koperator/|^internal/(testenv|pki)/`)

	reasonConstant = regexp.MustCompile(`^([rR]eason|[cC]ode|Wait|outcome)[A-Z]`)
	reasonType     = regexp.MustCompile(`^(Reason|Class)$`)
	reasonValue    = regexp.MustCompile(`^[A-Z][A-Za-z]+$`)
	// flagFunction matches what package flag defines flags with.
	flagFunction = regexp.MustCompile(`^((Bool|Duration|Float64|Int|Int64|String|Text|Uint|Uint64)(Var|Func)?|Func|Var)$`)
	flagReceiver = regexp.MustCompile(`^(flags?|fs|CommandLine)$`)
)

// checkCoverage finds the fields, status reasons and flags that the reference lacks.
func checkCoverage(repository fs.FS) error {
	page, err := fs.ReadFile(repository, referencePage)
	if err != nil {
		return err
	}
	terms, err := termsOf(repository)
	faults := []error{err, eachField(repository, func(crd, field string, s schema) error {
		// The API pages are generated, so a field is listed in any case. Kubernetes describes its own metadata.
		if s.Description == "" && element(s).Description == "" && field != "metadata" && !strings.HasPrefix(field, "metadata.") {
			return fmt.Errorf("%s: the field %s has no description: add a comment to its Go type", crd, field)
		}
		return nil
	})}
	for _, term := range slices.Sorted(maps.Keys(terms)) {
		if !strings.Contains(string(page), "`"+term+"`") {
			faults = append(faults, fmt.Errorf("%s: `%s` is missing in %s", terms[term], term, referencePage))
		}
	}
	return errors.Join(faults...)
}

// termsOf returns every reason and flag in the components' code, each with one position where it occurs.
func termsOf(repository fs.FS) (map[string]token.Position, error) {
	positions := token.NewFileSet()
	packages := map[string][]*ast.File{}
	err := eachFileIn(repository, componentFolders, func(name string) error {
		if path.Ext(name) != ".go" || skipped.MatchString(name) {
			return nil
		}
		source, err := fs.ReadFile(repository, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
		packages[path.Dir(name)] = append(packages[path.Dir(name)], file)
		return err
	})
	if err != nil {
		return nil, err
	}
	terms := map[string]token.Position{}
	known := constantsOf(packages)
	for _, folder := range slices.Sorted(maps.Keys(packages)) {
		slots, pkg := reasonSlots(packages[folder]), packages[folder][0].Name.Name
		eachNode(packages[folder], func(node ast.Node) {
			for _, value := range reasonsIn(node, slots) {
				if reason := known.stringOf(pkg, value); reasonValue.MatchString(reason) {
					terms[reason] = positions.Position(value.Pos())
				}
			}
			if name := known.stringOf(pkg, flagOf(node)); name != "" {
				terms["--"+name] = positions.Position(node.Pos())
			}
		})
	}
	return terms, nil
}

func eachNode(files []*ast.File, visit func(ast.Node)) {
	for _, file := range files {
		for node := range ast.Preorder(file) {
			visit(node)
		}
	}
}

// reasonSlots maps the functions and structs of a package to the index of their parameter or field that is named reason.
func reasonSlots(files []*ast.File) map[string]int {
	slots := map[string]int{"Eventf": 3, "Refused": 0} // called from other packages
	eachNode(files, func(node ast.Node) {
		var name string
		var fields []*ast.Field
		switch node := node.(type) {
		case *ast.FuncDecl:
			name, fields = node.Name.Name, node.Type.Params.List
		case *ast.TypeSpec:
			if s, ok := node.Type.(*ast.StructType); ok {
				name, fields = node.Name.Name, s.Fields.List
			}
		}
		var names []ast.Expr
		for _, field := range fields {
			for _, n := range field.Names {
				names = append(names, n)
			}
		}
		if at := slices.IndexFunc(names, isNamedReason); at >= 0 {
			slots[name] = at
		}
	})
	return slots
}

// reasonsIn returns the expressions that a node uses as a reason: constants named or typed like one, and whatever goes into
// a parameter, field or variable named reason.
func reasonsIn(node ast.Node, slots map[string]int) (values []ast.Expr) {
	inSlot := func(of ast.Expr, list []ast.Expr) {
		if at, ok := slots[nameOf(of)]; ok && at < len(list) {
			values = append(values, list[at])
		}
	}
	switch node := node.(type) {
	case *ast.CallExpr:
		inSlot(node.Fun, node.Args)
	case *ast.CompositeLit:
		inSlot(node.Type, node.Elts)
	case *ast.KeyValueExpr:
		if isNamedReason(node.Key) {
			values = append(values, node.Value)
		}
	case *ast.AssignStmt:
		if at := slices.IndexFunc(node.Lhs, isNamedReason); at >= 0 && at < len(node.Rhs) {
			values = append(values, node.Rhs[at])
		}
	case *ast.ValueSpec:
		if name := node.Names[0]; isNamedReason(name) || reasonConstant.MatchString(name.Name) || reasonType.MatchString(nameOf(node.Type)) {
			values = node.Values
		}
	}
	return values
}

func isNamedReason(e ast.Expr) bool { return strings.EqualFold(nameOf(e), "reason") }

// flagOf returns the name of the flag that a node defines, or nil.
func flagOf(node ast.Node) ast.Expr {
	call, ok := node.(*ast.CallExpr)
	if !ok || len(call.Args) < 3 {
		return nil
	}
	function, ok := call.Fun.(*ast.SelectorExpr)
	switch {
	case !ok || !flagFunction.MatchString(function.Sel.Name) || !flagReceiver.MatchString(nameOf(function.X)):
		return nil
	case strings.HasSuffix(function.Sel.Name, "Var"):
		return call.Args[1]
	}
	return call.Args[0]
}

// nameOf returns x for both x and a.x.
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// constants has the values of package-level constants, by package.Name.
type constants map[string]ast.Expr

func constantsOf(packages map[string][]*ast.File) constants {
	known := constants{}
	for _, folder := range slices.Sorted(maps.Keys(packages)) {
		for _, file := range packages[folder] {
			for _, declaration := range file.Decls {
				if group, ok := declaration.(*ast.GenDecl); ok && group.Tok == token.CONST {
					for _, spec := range group.Specs {
						spec := spec.(*ast.ValueSpec)
						for i, value := range spec.Values {
							known[file.Name.Name+"."+spec.Names[i].Name] = value
						}
					}
				}
			}
		}
	}
	return known
}

// stringOf returns the value of a string literal, or of a constant that is one, as used in package pkg. For anything else it returns "".
func (c constants) stringOf(pkg string, e ast.Expr) string {
	switch name := e.(type) {
	case *ast.Ident:
		e = c[pkg+"."+name.Name]
	case *ast.SelectorExpr:
		e = c[nameOf(name.X)+"."+name.Sel.Name]
	}
	literal, ok := e.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return ""
	}
	value, _ := strconv.Unquote(literal.Value) // the parser has accepted it
	return value
}
