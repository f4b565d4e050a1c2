/// The `skerry workload` commands.
@NullMarked
package io.skerry.cli.admin.workload;

import org.jspecify.annotations.NullMarked;
