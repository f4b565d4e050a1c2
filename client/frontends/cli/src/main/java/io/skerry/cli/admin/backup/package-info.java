/// The `skerry backup` commands that use a running cluster. The offline ones, `restore` and
/// `recover`, are in `io.skerry.cli.setup`.
@NullMarked
package io.skerry.cli.admin.backup;

import org.jspecify.annotations.NullMarked;
