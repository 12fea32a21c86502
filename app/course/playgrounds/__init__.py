"""Experiments with hashes, keys, trees and scripts. They need neither a run nor a lesson."""
