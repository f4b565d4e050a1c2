package io.skerry.localcluster;

import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.LocalNode;
import java.util.ArrayList;
import java.util.List;

/// The server counts of a new local cluster. Assigns names, sites, racks and free ports.
public record LocalPlan(int metadata, int storage, int worker, int sites) {
  private static final int MAX_NODES = 26;

  public LocalPlan {
    if (metadata < 1 || metadata > 9) {
      throw ProvisionException.usage("--metadata must be between 1 and 9");
    }
    if (storage < 1 || storage > MAX_NODES) {
      throw ProvisionException.usage("--storage must be between 1 and " + MAX_NODES);
    }
    if (worker < 0 || worker > MAX_NODES) {
      throw ProvisionException.usage("--worker must be between 0 and " + MAX_NODES);
    }
    if (sites < 1 || sites > MAX_NODES) {
      throw ProvisionException.usage("--sites must be between 1 and " + MAX_NODES);
    }
  }

  List<LocalNode> nodes() {
    List<LocalNode> nodes = new ArrayList<>();
    for (int i = 0; i < metadata; i++) {
      nodes.add(node(ServerRole.METADATA, i, site(i % sites)));
    }
    for (int i = 0; i < storage; i++) {
      nodes.add(node(ServerRole.STORAGE, i, site(i % sites)));
    }
    for (int i = 0; i < worker; i++) {
      nodes.add(node(ServerRole.WORKER, i, site(i % sites)));
    }
    return nodes;
  }

  /// Returns a node with free ports and its own rack.
  ///
  /// @param index zero-based position among the nodes of its role
  public static LocalNode node(ServerRole role, int index, String site) {
    return LocalNode.create(
        role.namePrefix() + (index + 1),
        role,
        site,
        "r" + (index + 1),
        LocalLayout.PORTS::allocate);
  }

  public static String site(int index) {
    return String.valueOf((char) ('a' + index));
  }
}
