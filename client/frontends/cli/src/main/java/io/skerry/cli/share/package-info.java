/// The commands for shares and share links.
@NullMarked
package io.skerry.cli.share;

import org.jspecify.annotations.NullMarked;
