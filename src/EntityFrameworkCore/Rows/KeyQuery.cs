using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Query;

namespace LockActors.EntityFrameworkCore;

/// <summary>Builds a LINQ query for the rows of tracked entities of one type.</summary>
/// <param name="groups">The entities, in groups. Each column of a composite key is tested by itself, so a group whose
/// keys differ in several columns can also match other rows.</param>
internal sealed class KeyQuery(EntityEntry[][] groups)
{
    /// <summary>Each group is a condition of its own, and a long query is slow to compile.</summary>
    private const int GroupsPerQuery = 16;

    private readonly IEntityType _type = groups[0][0].Metadata;
    private readonly IAsyncQueryProvider _provider = groups[0][0].Context.GetService<IAsyncQueryProvider>();

    public EntityEntry[] Entries { get; } = [.. groups.SelectMany(static entries => entries)];

    public IReadOnlyList<IProperty> Key => _type.FindPrimaryKey()!.Properties;

    /// <summary>Divides entities among as few queries as the database accepts. PostgreSQL takes all values of a column
    /// as one array, and other databases need a parameter for each.</summary>
    public static IEnumerable<KeyQuery> For(IEnumerable<EntityEntry> entries) =>
        from entry in entries
        group entry by entry.Metadata into type
        let values = type.First().Context.Database.ProviderName == ProviderNames.PostgreSql ? int.MaxValue : 1000
        from chunk in type.Chunk(values / type.Key.FindPrimaryKey()!.Properties.Count)
        select new KeyQuery([chunk]);

    /// <summary>Divides this query into queries that match no other rows.</summary>
    public List<KeyQuery> SplitToMatchOnlyOwnRows() =>
        [.. GroupByAllButOneColumn(Entries).Chunk(GroupsPerQuery).Select(static some => new KeyQuery(some))];

    /// <summary>The number of matching rows as a single result, or no result if none matches.</summary>
    public IQueryable<int[]> RowCount()
    {
        var one = Expression.Lambda(Expression.Constant(1), Expression.Parameter(_type.ClrType));
        return _provider.CreateQuery<int>(Call(nameof(Queryable.Select), Rows(), one, typeof(int)))
            .GroupBy(static _ => 1).Select(static all => new[] { all.Count() }).IgnoreQueryFilters();
    }

    /// <param name="withEntity">Whether an untracked copy of the entity follows the values.</param>
    public IQueryable<object?[]> Values(IEnumerable<IPropertyBase> members, bool withEntity)
    {
        var row = Expression.Parameter(_type.ClrType);
        var parts = members.Select(member => Access(row, member)).Concat<Expression>(withEntity ? [row] : []);
        var values = Expression.NewArrayInit(typeof(object), parts.Select(Boxed));
        var select = Call(nameof(Queryable.Select), Rows(), Expression.Lambda(values, row), values.Type);
        return _provider.CreateQuery<object?[]>(select)
            .AsNoTracking().IgnoreQueryFilters().IgnoreAutoIncludes().AsSplitQuery();
    }

    /// <summary>The entities, with their owned entities. The context tracks any that are new to it.</summary>
    public IQueryable<object> Entities() =>
        _provider.CreateQuery<object>(Rows()).AsTracking().IgnoreQueryFilters().IgnoreAutoIncludes().AsSplitQuery();

    /// <summary>Lists of values for two columns would match their cross product.</summary>
    private static List<EntityEntry[]> GroupByAllButOneColumn(EntityEntry[] entries)
    {
        var key = entries[0].Metadata.FindPrimaryKey()!.Properties;
        return key.Select(varying => key.Except([varying]).ToList())
            .Select(shared => entries.GroupBy(entry => RowKey.Of(entry, shared), (_, same) => same.ToArray()).ToList())
            .MinBy(static groups => groups.Count)!;
    }

    private static MethodCallExpression Access(Expression row, IPropertyBase member) => Expression.Call(
        typeof(EF),
        nameof(EF.Property),
        [member.ClrType],
        member.DeclaringType is IComplexType complex ? Boxed(Access(row, complex.ComplexProperty)) : row,
        Expression.Constant(member.Name));

    private static UnaryExpression Boxed(Expression value) => Expression.Convert(value, typeof(object));

    private static MethodCallExpression Call(
        string method, Expression source, LambdaExpression lambda, params Type[] result) =>
        Expression.Call(typeof(Queryable), method, [lambda.Parameters[0].Type, .. result], source, lambda);

    /// <summary>A constant would be compiled into the query, but a field becomes a parameter.</summary>
    private static MemberExpression Parameter(Type type, object? value) => Expression.Field(
        Expression.Constant(Activator.CreateInstance(typeof(StrongBox<>).MakeGenericType(type), [value])),
        nameof(StrongBox<>.Value));

    private MethodCallExpression Rows()
    {
        var row = Expression.Parameter(_type.ClrType);
        var filter = groups
            .Select(entries => Key.Select(key => Matches(row, key, entries)).Aggregate<Expression>(Expression.AndAlso))
            .Aggregate(Expression.OrElse);
        return Call(nameof(Queryable.Where), AllRows(_type), Expression.Lambda(filter, row));
    }

    private static MethodCallExpression Matches(Expression row, IProperty property, EntityEntry[] entries)
    {
        var distinct = entries.Select(entry => entry.AsUpdateEntry().GetCurrentValue(property)).Distinct().ToArray();
        var values = Array.CreateInstance(property.ClrType, distinct.Length);
        distinct.CopyTo(values, 0);
        return Expression.Call(
            typeof(Enumerable),
            nameof(Enumerable.Contains),
            [property.ClrType],
            Parameter(values.GetType(), values),
            Access(row, property));
    }

    /// <summary>An owned type can be queried only through its owner.</summary>
    private Expression AllRows(IEntityType type)
    {
        if (type.FindOwnership()?.PrincipalToDependent is not { } navigation)
        {
            return new EntityQueryRootExpression(_provider, type);
        }

        var owners = AllRows(navigation.DeclaringEntityType);
        var owner = Expression.Parameter(navigation.DeclaringEntityType.ClrType);
        var owned = Access(owner, navigation);
        if (navigation.IsCollection)
        {
            var selector = Expression.GetFuncType(owner.Type, typeof(IEnumerable<>).MakeGenericType(type.ClrType));
            return Call(nameof(Queryable.SelectMany), owners, Expression.Lambda(selector, owned, owner), type.ClrType);
        }

        var exists = Expression.Lambda(Expression.ReferenceNotEqual(owned, Expression.Constant(null)), owner);
        var existing = Call(nameof(Queryable.Where), owners, exists);
        return Call(nameof(Queryable.Select), existing, Expression.Lambda(owned, owner), type.ClrType);
    }
}
