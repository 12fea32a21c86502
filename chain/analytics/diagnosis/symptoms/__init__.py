"""The measurements behind the features, by subject. Each turns ``WindowFacts`` into a ``Symptom``."""
