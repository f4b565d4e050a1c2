/// The loop over path arguments that the file commands share, and its error handling.
@NullMarked
package io.skerry.cli.path;

import org.jspecify.annotations.NullMarked;
