/// The commands for managed sync jobs and their daemon.
@NullMarked
package io.skerry.cli.sync.jobs;

import org.jspecify.annotations.NullMarked;
