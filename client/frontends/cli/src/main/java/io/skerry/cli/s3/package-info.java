/// The `skerry s3` commands.
@NullMarked
package io.skerry.cli.s3;

import org.jspecify.annotations.NullMarked;
