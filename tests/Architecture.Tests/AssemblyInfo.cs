using LockActors.TestKit;

[assembly: AssemblyTrait(TestLength.Name, TestLength.Medium)]
