namespace LockActors.Simulation.Swarm;

internal static class RuleExtensions
{
    extension(Rule rule)
    {
        /// <summary>The number of the promise that the rule checks; 0 if it belongs to none.</summary>
        public int Promise => (int)rule / 100;
    }
}
