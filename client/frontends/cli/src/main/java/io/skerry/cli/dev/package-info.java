/// The `dev` and `warm` commands, which control a cluster of `io.skerry.localcluster`.
@NullMarked
package io.skerry.cli.dev;

import org.jspecify.annotations.NullMarked;
