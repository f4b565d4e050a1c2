package io.skerry.cli.admin.namespace;

import picocli.CommandLine.Command;

/// Parent of the namespace commands.
@Command(
    name = "namespace",
    header = "List, create, show, configure and delete namespaces.",
    subcommands = {
      NamespaceList.class,
      NamespaceCreate.class,
      NamespaceShow.class,
      NamespaceSet.class,
      NamespaceGrant.class,
      NamespaceTranscode.class,
      NamespaceDelete.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry namespace list",
      "  skerry --as admin namespace create photos --owner alice"
    })
public final class NamespaceCommand {}
