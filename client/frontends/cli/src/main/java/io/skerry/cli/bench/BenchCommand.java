package io.skerry.cli.bench;

import picocli.CommandLine.Command;

/// Parent of the benchmark commands.
@Command(
    name = "bench",
    header = "Benchmark metadata operations, large-file I/O, small files and snapshots.",
    subcommands = {BenchMeta.class, BenchIo.class, BenchSmall.class, BenchSnapshot.class},
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry bench meta --threads 16 --seconds 10",
      "  skerry bench io --size 1024",
      "  skerry bench small --json"
    })
public final class BenchCommand {}
