namespace LockActors.Engine;

/// <summary>The open calls of try-acquires that a repeated call has replaced. A caller may be listening to either call,
/// so the earlier one is answered together with the later one.</summary>
internal sealed class ReplacedTries
{
    private readonly List<(CallId Earlier, CallId Later)> _calls = [];

    public void Add(CallId earlier, CallId later) => _calls.Add((earlier, later));

    /// <summary>Answers the calls whose replacement a decision answers. They get its refusal too, but not its grant,
    /// which is withdrawn if the later call has lost its connection.</summary>
    public void AnswerWith(Decision decision)
    {
        for (var at = 0; at < decision.Answers.Length && _calls.Count > 0; at++)
        {
            var answer = decision.Answers[at];
            if (_calls.FindIndex(calls => calls.Later == answer.Call) is >= 0 and var found)
            {
                var earlier = _calls[found].Earlier;
                _calls.RemoveAt(found);
                decision.Add(answer.Kind is AnswerKind.Granted or AnswerKind.Queued
                    ? new() { Call = earlier, Kind = AnswerKind.Unavailable, Request = answer.Request }
                    : answer with { Call = earlier });
            }
        }
    }
}
