/// Commands that create or join a cluster or launch server code: `init`, `join`, `server`, `cert`,
/// `backup restore`, `backup recover` and `node simulate`.
@NullMarked
package io.skerry.cli.setup;

import org.jspecify.annotations.NullMarked;
