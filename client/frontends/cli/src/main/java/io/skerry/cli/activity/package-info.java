/// The commands that show who changed what, and undo it.
@NullMarked
package io.skerry.cli.activity;

import org.jspecify.annotations.NullMarked;
