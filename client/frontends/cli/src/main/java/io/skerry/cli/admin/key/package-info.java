/// The `skerry key` commands, which inspect, rotate and erase keys and edit master key files.
@NullMarked
package io.skerry.cli.admin.key;

import org.jspecify.annotations.NullMarked;
