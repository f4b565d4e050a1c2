"""MkDocs hooks that let the site use the Markdown files as they are written for the repository.

The site has the repository's layout, with the README as its home page. It contains docs/ and every file that a page
links to, so no link depends on where the repository is hosted. docs/README.md defines the navigation.
"""
import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File, InclusionLevel

REPOSITORY = Path(__file__).resolve().parents[2]
LINK = re.compile(r"\[([^]]*)]\((?![a-z]+:)([^)#\s]+)")
# The first alternative skips a code block that is not in a list.
LIST_CONTENT = re.compile(r"(?ms)(^```.*?^```)|^ {2,3}(?=\S)")


def resolve(page, link):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def on_config(config):
    config.nav = [{"Home": "README.md"}, {"All pages": "docs/README.md"}]
    for section in (REPOSITORY / "docs/README.md").read_text().split("\n## ")[1:]:
        title, _, text = section.partition("\n")
        links = [link for item in re.findall(r"(?m)^- .*", text) for link in LINK.findall(item)[:1]]
        if links:
            config.nav.append({title: [{name: resolve("docs/README.md", target)} for name, target in links]})


def on_files(files, config):
    pending = ["README.md"]
    for file in list(files):
        if file.src_dir == config.docs_dir:
            files.remove(file)
            pending.append(f"docs/{file.src_uri}")
    while pending:
        name = pending.pop()
        # MkDocs reports the links to missing files.
        if name not in files.src_uris and not name.startswith("..") and (REPOSITORY / name).exists():
            file = site_file(name, config)
            files.append(file)
            if file.is_documentation_page():
                pending += [resolve(name, target) for _, target in LINK.findall(file.content_string)]
    return files


def site_file(name, config):
    """Returns a page or an image as it is, a source file as plain text, and a directory as a list of its files."""
    path = REPOSITORY / name
    if path.is_dir():
        entries = sorted(it.relative_to(REPOSITORY) for it in path.rglob("*") if it.is_file())
        listing = "".join(f"{it}\n" for it in entries if not {"target", "__pycache__"} & set(it.parts))
        file = File.generated(config, name, content=f"These files are in the source tree:\n\n{listing}")
    else:
        file = File(name, str(REPOSITORY), config.site_dir, config.use_directory_urls)
    if not file.is_documentation_page() and not name.startswith("docs/"):
        # MkDocs and many web servers hide names that start with a dot.
        file.dest_uri = f"{name.lstrip('.')}.txt"
        file.inclusion = InclusionLevel.INCLUDED
    return file


def on_page_markdown(markdown, page, **_):
    # Decision records and internals must not outrank the guides in a search.
    if page.file.src_uri.startswith(("docs/adr/", "docs/internals/", "testkit/")):
        page.meta["search"] = {"boost": 0.3}
    # Unlike GitHub, Python-Markdown needs four spaces before the content of a list item.
    return LIST_CONTENT.sub(lambda match: match[1] or "    ", markdown)
