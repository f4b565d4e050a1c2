"""Runs processes and waits for conditions. Every wait has a deadline."""

from .processes import Process, run
from .waiting import Failure, wait_for

__all__ = ["Failure", "Process", "run", "wait_for"]
