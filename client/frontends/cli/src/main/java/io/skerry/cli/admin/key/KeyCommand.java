package io.skerry.cli.admin.key;

import picocli.CommandLine.Command;

/// Parent of the key management commands.
@Command(
    name = "key",
    header = "Manage the cluster's keys.",
    subcommands = {
      KeyList.class,
      KeyShow.class,
      KeyRotate.class,
      KeyRetire.class,
      KeyAdd.class,
      KeyDrop.class,
      KeyReencrypt.class,
      KeyErase.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin key list",
      "  skerry --as admin key rotate /demo",
      "  skerry key add master.key",
      "  skerry --as admin key rotate --master --saved-key /safe/master.key",
      "  skerry --as admin key erase /demo --confirm demo"
    })
public final class KeyCommand {}
