/// Lookups and validation shared by administrative commands: names, nodes, voters, metadata groups,
/// namespaces, site constraints and the master key.
@NullMarked
package io.skerry.metadata.rules.cluster;

import org.jspecify.annotations.NullMarked;
