site_name: Funes
site_description: A replicated commit log and message broker
site_dir: ../../target/site
use_directory_urls: false

# The hooks add the pages and the navigation.
docs_dir: static
hooks: [pages.py, github_markdown.py]
watch: [../../docs, ../../README.md]

theme:
  name: material
  # Web fonts would come from another host.
  font: false
  logo: icon.svg
  favicon: icon.svg
  features:
    - content.code.copy
    - content.tabs.link
    - navigation.footer
    - navigation.prune
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Use dark colors}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Use light colors}
extra_css: [site.css]

markdown_extensions:
  - sane_lists
  - toc: {permalink: true}
  - pymdownx.highlight
  - pymdownx.tabbed: {alternate_style: true}
  - pymdownx.superfences:
      preserve_tabs: true
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

validation:
  links:
    absolute_links: warn
    anchors: warn
    unrecognized_links: warn
