/// The `quickstart` command, which starts a local server and demonstrates transfers and sync.
@NullMarked
package io.skerry.cli.quickstart;

import org.jspecify.annotations.NullMarked;
