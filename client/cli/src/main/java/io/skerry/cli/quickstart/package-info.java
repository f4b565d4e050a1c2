/// The `quickstart` command, which starts a local server and demonstrates an upload and download.
@NullMarked
package io.skerry.cli.quickstart;

import org.jspecify.annotations.NullMarked;
