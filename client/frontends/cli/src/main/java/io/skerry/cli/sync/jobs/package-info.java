/// Managed sync jobs: their definitions, the daemon that runs them, and the commands for both.
@NullMarked
package io.skerry.cli.sync.jobs;

import org.jspecify.annotations.NullMarked;
