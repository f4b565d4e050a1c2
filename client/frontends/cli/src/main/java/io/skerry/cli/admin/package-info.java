/// Cluster-wide administrative commands: `health`, `explain`, `fsck`, `job` and `upgrade`.
@NullMarked
package io.skerry.cli.admin;

import org.jspecify.annotations.NullMarked;
