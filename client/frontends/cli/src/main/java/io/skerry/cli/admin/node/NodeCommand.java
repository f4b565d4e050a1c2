package io.skerry.cli.admin.node;

import io.skerry.cli.setup.NodeSimulate;
import picocli.CommandLine.Command;

/// Parent of the server management commands.
@Command(
    name = "node",
    header = "List, drain, remove and manage servers.",
    subcommands = {
      NodeList.class,
      NodeShow.class,
      NodeDrain.class,
      NodeMaintenance.class,
      NodeResume.class,
      NodeLearner.class,
      NodeVoter.class,
      NodeRevoke.class,
      NodeRemove.class,
      NodeSimulate.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry node list",
      "  skerry --as admin node maintenance s4 2h",
      "  skerry --as admin node drain s4",
      "  skerry --as admin node learner m4",
      "  skerry --as admin node remove s4"
    })
public final class NodeCommand {}
