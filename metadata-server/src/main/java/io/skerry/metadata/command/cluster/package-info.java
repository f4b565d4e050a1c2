/// Commands for cluster administration: bootstrap, membership of nodes and metadata servers,
/// cluster map imports, upgrades and job pauses.
@NullMarked
package io.skerry.metadata.command.cluster;

import org.jspecify.annotations.NullMarked;
