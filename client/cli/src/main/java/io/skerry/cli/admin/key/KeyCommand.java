package io.skerry.cli.admin.key;

import picocli.CommandLine.Command;

/// Commands about keys.
@Command(
    name = "key",
    header = "Change and destroy the keys that protect the keys of files.",
    subcommands = {
      KeyList.class,
      KeyShow.class,
      KeyRotate.class,
      KeyAdd.class,
      KeyDrop.class,
      KeyErase.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin key list",
      "  skerry --as admin key rotate /demo",
      "  skerry key add master.key",
      "  skerry --as admin key rotate --master",
      "  skerry --as admin key erase /demo --confirm demo"
    })
public final class KeyCommand {}
