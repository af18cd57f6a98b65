version: 2
updates:
# One pull request for all modules: a test fails if one falls behind the product.
- package-ecosystem: gomod
  directories: [/, /dist/release, /test/cluster, /test/cluster/programs/*]
  schedule: {interval: weekly}
  groups:
    go: {patterns: ['*']}
- package-ecosystem: github-actions
  directories: [/, /.github/actions/setup]
  schedule: {interval: monthly}
  groups:
    actions: {patterns: ['*']}
- package-ecosystem: pip
  directory: /dist/site
  schedule: {interval: monthly}
  groups:
    site: {patterns: ['*']}
