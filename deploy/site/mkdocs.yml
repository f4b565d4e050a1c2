# The documentation site; see "Build a searchable site" in docs/README.md.
site_name: Skerry
docs_dir: ../../docs
site_dir: ../target/site
strict: true
validation:
  anchors: warn
  absolute_links: warn
  unrecognized_links: warn
hooks:
  - hooks.py
theme:
  name: material
  font: false  # the theme would load its fonts from another host
  icon:
    logo: material/folder-network
  features:
    - content.code.copy
    - navigation.footer
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      primary: teal
    - media: "(prefers-color-scheme: dark)"
      primary: teal
      scheme: slate
markdown_extensions:
  - pymdownx.superfences
  - toc:
      permalink: true
      toc_depth: 3
      # Makes the same anchors as GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
