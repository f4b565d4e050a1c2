/// The commands for the trash and file versions.
@NullMarked
package io.skerry.cli.history;

import org.jspecify.annotations.NullMarked;
